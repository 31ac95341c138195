import { start } from '../../web/start';
import { App } from './App';
import { openClient } from './client';
import { DEMO } from './demo';
import './styles/jobs.css';
import './styles/teams.css';

start({ demo: DEMO, openClient, App });
